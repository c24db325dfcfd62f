interface TreeNode<T> {
  readonly item: T
  isRed: boolean
  /** The left and the right child. */
  readonly children: [TreeNode<T> | undefined, TreeNode<T> | undefined]
}

/**
 * An insert-only red-black tree. If items change their order after they were added, the position of a new item depends
 * on the shape of the tree. `describe` needs the same positions as Java's `TreeSet`, and so the same kind of tree.
 */
export class RedBlackTree<T> {
  readonly #compare: (a: T, b: T) => number
  #root: TreeNode<T> | undefined

  constructor(compare: (a: T, b: T) => number) {
    this.#compare = compare
  }

  add(item: T): void {
    this.#root = this.#insert(this.#root, item)
    this.#root.isRed = false
  }

  toArray(): T[] {
    const walk = (node: TreeNode<T> | undefined): T[] =>
      node === undefined ? [] : [...walk(node.children[0]), node.item, ...walk(node.children[1])]
    return walk(this.#root)
  }

  #insert(node: TreeNode<T> | undefined, item: T): TreeNode<T> {
    if (node === undefined) return { item, isRed: true, children: [undefined, undefined] }
    const [side, other] = this.#compare(item, node.item) < 0 ? ([0, 1] as const) : ([1, 0] as const)
    const child = this.#insert(node.children[side], item)
    node.children[side] = child
    if (!child.isRed || !child.children.some((grandchild) => grandchild?.isRed)) return node
    const sibling = node.children[other]
    node.isRed = true
    if (sibling?.isRed) {
      child.isRed = sibling.isRed = false
      return node
    }
    if (child.children[other]?.isRed) node.children[side] = lift(child, other)
    const top = lift(node, side)
    top.isRed = false
    return top
  }
}

/** Rotates the child on one side into the position of its parent. */
function lift<T>(parent: TreeNode<T>, side: 0 | 1): TreeNode<T> {
  const child = parent.children[side]!
  parent.children[side] = child.children[1 - side]
  child.children[1 - side] = parent
  return child
}
