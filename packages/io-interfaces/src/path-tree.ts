// Values by path, so that those below one folder are found without a look at the thousands in other folders.

interface Branch<Value> {
  readonly values: Set<Value>
  readonly children: Map<string, Branch<Value>>
}

/** A set of values for each path. */
export class PathTree<Value> {
  readonly #root: Branch<Value> = { values: new Set(), children: new Map() }

  add(path: string, value: Value): void {
    let branch = this.#root
    for (const name of path.split('/')) {
      const child = branch.children.get(name) ?? { values: new Set(), children: new Map() }
      branch.children.set(name, child)
      branch = child
    }
    branch.values.add(value)
  }

  delete(path: string, value: Value): void {
    prune(this.#root, path.split('/'), 0, value)
  }

  /** The values at and below `path`. */
  within(path: string): Value[] {
    let branch: Branch<Value> | undefined = this.#root
    for (const name of path.split('/')) branch = branch?.children.get(name)
    return branch === undefined ? [] : valuesOf(branch)
  }
}

function valuesOf<Value>({ values, children }: Branch<Value>): Value[] {
  return [...values, ...[...children.values()].flatMap(valuesOf)]
}

/** Deletes the value, and the branches that this leaves empty. */
function prune<Value>(
  branch: Branch<Value>,
  names: readonly string[],
  depth: number,
  value: Value,
): void {
  const name = names[depth]
  if (name === undefined) return void branch.values.delete(value)
  const child = branch.children.get(name)
  if (child === undefined) return
  prune(child, names, depth + 1, value)
  if (child.values.size === 0 && child.children.size === 0) branch.children.delete(name)
}
