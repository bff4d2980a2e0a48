// Reads the public API from the declarations: what the entry points export, the types of ours that those name, and the
// members of both, each with its comment.
import { readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { type Node, SyntaxKind } from 'typescript/ast'
import * as is from 'typescript/ast/is'
import { type Project, SymbolFlags, type Symbol as TsSymbol } from 'typescript/sync'
import { ROOT } from '../style/repository.ts'
import { pathInMemory, withProject } from './compiler.ts'

/** Something that an editor shows with its comment. */
export interface Commented {
  readonly name: string
  /** The declaration on one line, without comments; one for each overload. */
  readonly signatures: readonly string[]
  /** Without its examples; empty if there is none. */
  readonly comment: string
  readonly examples: readonly string[]
}

/** A property or a method. */
export interface Member extends Commented {
  readonly isStatic: boolean
  /** The members of the object types that are written out in its declaration. */
  readonly members: readonly Member[]
}

/** A class, interface, type, function or constant. */
export interface Declared extends Commented {
  /** The source file, from the root. */
  readonly path: string
  readonly kind: 'class' | 'interface' | 'type' | 'function' | 'const'
  /** The entry points that export it; none if only another declaration names it. */
  readonly exportedBy: readonly string[]
  /** Whether a program can import it. A class may be exported as a type only. */
  readonly isValue: boolean
  /** The types that it extends. */
  readonly bases: readonly string[]
  readonly members: readonly Member[]
}

/** The modules that users import. Only test runners load the reporters. */
export function entryPoints(): string[] {
  const manifest = JSON.parse(readFileSync(join(ROOT, 'packages/actorlog/package.json'), 'utf8'))
  return Object.keys(manifest.exports)
    .filter((subpath) => !['./jest', './node-test', './vitest'].includes(subpath))
    .map((subpath) => `actorlog${subpath.slice(1)}`)
}

/** What these modules export, and then what that names. */
export function publicApi(modules: readonly string[] = entryPoints()): Declared[] {
  const imports = modules.map((name, at) => `import * as entry${at} from ${JSON.stringify(name)}\n`)
  return withProject({ 'entries.ts': imports.join('') }, (project) => {
    const { found, values } = exportsOf(project)
    const all: Declared[] = []
    // The loop also visits what it adds.
    for (const [symbol, exportedBy] of found) {
      const nodes = symbol.declarations
        .filter(({ path }) => !path.includes('/node_modules/'))
        .flatMap((handle) => handle.resolve(project) ?? [])
      const kind = nodes[0] && KINDS.get(nodes[0].kind)
      // A constant that is not exported only lends its keys to a type.
      if (kind === undefined || (kind === 'const' && exportedBy.length === 0)) continue
      all.push({ ...declared(symbol.name, kind, nodes), exportedBy, isValue: values.has(symbol) })
      for (const named of project.checker.getSymbolAtLocation(nodes.flatMap(typeNamesIn))) {
        const target = named && resolved(project, named)
        if (target !== undefined && !found.has(target)) found.set(target, [])
      }
    }
    return all
  })
}

const KINDS: ReadonlyMap<SyntaxKind, Declared['kind']> = new Map([
  [SyntaxKind.ClassDeclaration, 'class'],
  [SyntaxKind.InterfaceDeclaration, 'interface'],
  [SyntaxKind.TypeAliasDeclaration, 'type'],
  [SyntaxKind.FunctionDeclaration, 'function'],
  [SyntaxKind.VariableDeclaration, 'const'],
])

function exportsOf(project: Project): { found: Map<TsSymbol, string[]>; values: Set<TsSymbol> } {
  const values = new Set<TsSymbol>()
  const found = new Map<TsSymbol, string[]>()
  const file = project.program.getSourceFile(pathInMemory('entries.ts'))
  for (const { moduleSpecifier } of file?.statements.filter(is.isImportDeclaration) ?? []) {
    const entry = moduleSpecifier.getText().slice(1, -1)
    const module = project.checker.getSymbolAtLocation(moduleSpecifier)
    if (module === undefined) throw new Error(`${entry} is not built`)
    const namespace = project.checker.getTypeOfSymbol(module)
    for (const value of namespace ? project.checker.getPropertiesOfType(namespace) : [])
      values.add(resolved(project, value))
    for (const exported of project.checker.getExportsOfModule(module)) {
      const symbol = resolved(project, exported)
      found.set(symbol, [...(found.get(symbol) ?? []), entry])
    }
  }
  return { found, values }
}

function resolved({ checker }: Project, symbol: TsSymbol): TsSymbol {
  return symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol
}

function declared(
  name: string,
  kind: Declared['kind'],
  nodes: readonly Node[],
): Omit<Declared, 'exportedBy' | 'isValue'> {
  const file = relative(ROOT, nodes[0]?.getSourceFile().fileName ?? '').replaceAll('\\', '/')
  return {
    ...commented(name, kind === 'const' ? nodes.map(({ parent }) => parent.parent) : nodes),
    kind,
    path: file,
    bases: nodes
      .flatMap(childrenOf)
      .filter(is.isHeritageClause)
      .filter(({ token }) => token === SyntaxKind.ExtendsKeyword)
      .flatMap(({ types }) => types.map((type) => type.getText())),
    members: membersOf(nodes.flatMap(kind === 'function' ? nestedIn : membersIn)),
  }
}

/** Overloads, and the variants of a union that agree in name and comment, count as one member. */
function membersOf(nodes: readonly Node[]): Member[] {
  const members = new Map<string, Node[]>()
  for (const node of nodes) {
    const key = `${isStatic(node)} ${nameOf(node)} ${isMethod(node) ? '' : commentOf(node)}`
    members.set(key, [...(members.get(key) ?? []), node])
  }
  return [...members.values()].map((same) => ({
    ...commented(same.map(nameOf)[0] ?? '', same),
    isStatic: same.some(isStatic),
    members: membersOf(same.flatMap(nestedIn)),
  }))
}

/** Conditional types and type parameters only match object types, so their fields are no members. */
function nestedIn(node: Node): Node[] {
  return childrenOf(node)
    .filter((it) => !is.isConditionalTypeNode(it) && !is.isTypeParameterDeclaration(it))
    .flatMap((child) => (isMember(child) ? membersIn(child) : nestedIn(child)))
}

function commented(name: string, nodes: readonly Node[]): Commented {
  const text = nodes.map(commentOf).find((each) => each !== '') ?? ''
  const [comment = '', ...examples] = text.split(/^@example$/m).map((part) => part.trim())
  const signatures = nodes.map((node) =>
    node
      .getText()
      .replace(/\/\*\*[\s\S]*?\*\//g, '')
      .replace(/\b(export|declare|readonly(?= \w+\??:)) /g, '')
      .replace(/\s+/g, ' ')
      .replace(/;( }|$)/g, '$1'),
  )
  return {
    name,
    signatures: [...new Set(signatures)],
    comment,
    examples: examples.map((it) => it.replace(/^```.*\n?/gm, '').trim()),
  }
}

function commentOf(node: Node): string {
  const before = node.getFullText().slice(0, node.getLeadingTriviaWidth())
  const last = [...before.matchAll(/\/\*\*([\s\S]*?)\*\//g)].at(-1)?.[1] ?? ''
  return last.replace(/^ *\* ?/gm, '').trim()
}

/** The members of a class or an interface, or of the object types that a type or a constant is made of. */
function membersIn(node: Node): Node[] {
  if (isMember(node)) return isHidden(node) ? [] : [node]
  const isMadeOfChildren =
    (KINDS.has(node.kind) && !is.isFunctionDeclaration(node)) ||
    is.isTypeLiteralNode(node) ||
    is.isUnionTypeNode(node) ||
    is.isIntersectionTypeNode(node) ||
    is.isParenthesizedTypeNode(node)
  return isMadeOfChildren ? childrenOf(node).flatMap(membersIn) : []
}

function typeNamesIn(node: Node): Node[] {
  if (isHidden(node)) return []
  const below = childrenOf(node).flatMap(typeNamesIn)
  if (is.isTypeReferenceNode(node)) return [node.typeName, ...below]
  if (is.isTypeQueryNode(node)) return [node.exprName, ...below]
  return is.isExpressionWithTypeArguments(node) ? [node.expression, ...below] : below
}

/** Whether users cannot or need not reach it: it is private, or its comment says `@internal`. */
function isHidden(node: Node): boolean {
  if (!isMember(node) && !is.isConstructorDeclaration(node)) return false
  return /^(private |protected |#)/.test(node.getText()) || commentOf(node).includes('@internal')
}

function isMember(node: Node): boolean {
  return (
    isMethod(node) ||
    is.isPropertyDeclaration(node) ||
    is.isPropertySignatureDeclaration(node) ||
    is.isGetAccessorDeclaration(node)
  )
}

function isMethod(node: Node): boolean {
  return is.isMethodDeclaration(node) || is.isMethodSignatureDeclaration(node)
}

function isStatic(node: Node): boolean {
  return node.getText().startsWith('static ')
}

function nameOf(member: Node): string {
  const name = childrenOf(member).find(
    (it) => is.isIdentifier(it) || is.isComputedPropertyName(it) || is.isStringLiteral(it),
  )
  return name?.getText() ?? member.getText()
}

function childrenOf(node: Node): Node[] {
  const children: Node[] = []
  node.forEachChild((child) => void children.push(child))
  return children
}
