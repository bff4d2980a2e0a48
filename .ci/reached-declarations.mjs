// Cuts declaration files down to what a package's exports reach, name by name. File by file, one type from an inner
// package's index would bring all types of that package.

/**
 * The text of each declaration file that has something which `entries` export, or which that refers to. Files are
 * named by their modules, as in `declarations`. `resolve(specifier, module)` gives another module, or undefined for one that is not ours.
 */
export async function reachedDeclarations(declarations, entries, resolve) {
  const { parseAst } = await import('rolldown/parseAst')
  const files = new Map()
  const fileOf = (module) => {
    if (module === undefined) return undefined
    if (!files.has(module)) {
      const text = declarations.get(module).replace(INTERNAL_METHOD, '')
      const from = ({ value }) => fileOf(resolve(value, module))
      files.set(module, new DeclarationFile(text, parseAst(text, { lang: 'dts' }).body, from))
    }
    return files.get(module)
  }
  for (const entry of entries) fileOf(entry).keepExport(ALL)
  const reached = [...files].filter(([, file]) => file.isReached)
  return new Map(reached.map(([module, file]) => [module, file.keptText()]))
}

const ALL = '*'
/** Internal fields stay: types are inferred from some of them. */
const INTERNAL_METHOD =
  /^ +\/\*\*(?:(?!\*\/)[\s\S])*@internal\s+\*\/\n +(?:static |get )?\w+[<(].*;\n/gm

class DeclarationFile {
  isReached = false
  #text
  #statements
  #from
  /** Statements, and the specifiers of imports and exports. */
  #kept = new Set()
  #asked = new Set()

  constructor(text, statements, from) {
    this.#text = text
    this.#statements = statements
    this.#from = from
  }

  keepExport(name) {
    this.isReached = true
    if (this.#asked.has(name)) return
    this.#asked.add(name)
    for (const statement of this.#statements) {
      if (!this.#exports(statement, name)) continue
      const { source, specifiers, declaration, exported } = statement
      if (declaration) this.#keepDeclaration(statement)
      else if (specifiers === undefined) {
        this.#kept.add(statement)
        this.#from(source)?.keepExport(exported ? ALL : name)
      }
      for (const specifier of specifiers ?? []) {
        if (name !== ALL && specifier.exported.name !== name) continue
        this.#kept.add(statement).add(specifier)
        if (source) this.#from(source)?.keepExport(specifier.local.name)
        else this.#keepLocal(specifier.local.name)
      }
    }
  }

  keptText() {
    const parts = this.#statements.flatMap((statement, index) => {
      if (!this.#kept.has(statement)) return []
      // From the end of the statement before, for the comment.
      const start = this.#statements[index - 1]?.end ?? 0
      const { specifiers = [], end } = statement
      if (specifiers.every((each) => this.#kept.has(each))) return this.#text.slice(start, end)
      const list = specifiers
        .filter((each) => this.#kept.has(each))
        .map((each) => this.#text.slice(each.start, each.end))
      return (
        this.#text.slice(start, specifiers[0].start) +
        list.join(', ') +
        this.#text.slice(specifiers.at(-1).end, end)
      )
    })
    return `${parts.join('').trimStart()}\nexport {};\n`
  }

  #exports(statement, name) {
    const { type, specifiers = [], exported, source } = statement
    if (!type.startsWith('Export')) return false
    if (name === ALL || exported?.name === name) return true
    if (type === 'ExportAllDeclaration' && !exported) {
      const other = this.#from(source)
      return other === undefined || other.#statements.some((each) => other.#exports(each, name))
    }
    return [...namesOf(statement), ...specifiers.map((each) => each.exported.name)].includes(name)
  }

  #keepLocal(name) {
    for (const statement of this.#statements) {
      if (namesOf(statement).includes(name)) this.#keepDeclaration(statement)
      if (statement.type !== 'ImportDeclaration') continue
      const specifier = statement.specifiers.find(({ local }) => local.name === name)
      if (specifier === undefined) continue
      this.#kept.add(statement).add(specifier)
      this.#from(statement.source)?.keepExport(specifier.imported?.name ?? ALL)
    }
  }

  #keepDeclaration(statement) {
    if (this.#kept.has(statement)) return
    this.#kept.add(statement)
    this.#keepReferences(statement)
  }

  #keepReferences(node) {
    if (typeof node !== 'object' || node === null) return
    if (node.type === 'Identifier') this.#keepLocal(node.name)
    if (node.type === 'TSImportType') {
      let first = node.qualifier
      while (first?.left) first = first.left
      this.#from(node.source)?.keepExport(first?.name ?? ALL)
    }
    for (const [field, child] of Object.entries(node)) {
      if (field !== 'key' || node.computed) this.#keepReferences(child)
    }
  }
}

/** The names that a statement declares. */
function namesOf(statement) {
  const declaration = statement.declaration ?? statement
  return (declaration.declarations ?? [declaration]).flatMap(({ id }) => id?.name ?? [])
}
