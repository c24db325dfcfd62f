interface TreeNode<Value> {
  /** The characters between the parent and this node. */
  label: string
  value: Value | undefined
  /**
   * The first character of each child's label, in the order of `children`. A `Map` per node would cause more CPU cache
   * misses.
   */
  firsts: string
  children: TreeNode<Value>[]
}

/** A radix tree. It finds all keys that are prefixes of a name in one pass over the name, however many keys it has. */
export class PrefixTree<Value> {
  readonly #root: TreeNode<Value> = leaf('')

  get(key: string): Value | undefined {
    return this.#pathTo(key)?.at(-1)?.value
  }

  set(key: string, value: Value): void {
    let node = this.#root
    for (let position = 0; position < key.length; position += node.label.length) {
      const first = key[position]!
      if (!node.firsts.includes(first)) {
        node.firsts += first
        node.children = node.children.concat(leaf<Value>(key.slice(position)))
      }
      const child = node.children[node.firsts.indexOf(first)]!
      const shared = sharedLength(child.label, key, position)
      if (shared < child.label.length) split(child, shared)
      node = child
    }
    node.value = value
  }

  delete(key: string): void {
    const path = this.#pathTo(key)
    if (path === undefined) return
    path.at(-1)!.value = undefined
    for (let depth = path.length - 1; depth > 0; depth--) {
      const { label, value, children } = path[depth]!
      if (value !== undefined || children.length > 0) return
      const parent = path[depth - 1]!
      parent.children.splice(parent.firsts.indexOf(label[0]!), 1)
      parent.firsts = parent.firsts.replace(label[0]!, '')
    }
  }

  /** Adds the value of each key that `name` starts with to `found`, shortest first. */
  collect(name: string, found: Value[]): void {
    let node: TreeNode<Value> | undefined = this.#root
    let position = 0
    while (node !== undefined) {
      if (node.value !== undefined) found.push(node.value)
      position += node.label.length
      node = childAt(node, name, position)
    }
  }

  #pathTo(key: string): TreeNode<Value>[] | undefined {
    const path = [this.#root]
    for (let position = 0; position < key.length;) {
      const child = childAt(path.at(-1)!, key, position)
      if (child === undefined) return undefined
      path.push(child)
      position += child.label.length
    }
    return path
  }
}

/** The child whose whole label is in `name` at `position`. */
function childAt<Value>(node: TreeNode<Value>, name: string, position: number): TreeNode<Value> | undefined {
  if (position === name.length) return undefined
  const { firsts } = node
  const first = name.charCodeAt(position)
  for (let index = 0; index < firsts.length; index++) {
    if (firsts.charCodeAt(index) !== first) continue
    const child = node.children[index]!
    return sharedLength(child.label, name, position) === child.label.length ? child : undefined
  }
  return undefined
}

function leaf<Value>(label: string): TreeNode<Value> {
  return { label, value: undefined, firsts: '', children: [] }
}

function sharedLength(label: string, name: string, position: number): number {
  const limit = Math.min(label.length, name.length - position)
  let length = 0
  while (length < limit && label.charCodeAt(length) === name.charCodeAt(position + length)) length++
  return length
}

function split<Value>(node: TreeNode<Value>, length: number): void {
  const lower = { label: node.label.slice(length), value: node.value, firsts: node.firsts, children: node.children }
  node.label = node.label.slice(0, length)
  node.value = undefined
  node.firsts = lower.label[0]!
  node.children = [lower]
}
