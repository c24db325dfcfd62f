/** A folder or file in the metadata tree. */
export type Node = Folder | Leaf

export interface Folder {
  readonly kind: 'folder'
  /** The entries, sorted by name. Each child is created lazily. */
  readonly children: ReadonlyMap<string, () => Node>
}

export interface Leaf {
  readonly kind: 'file'
  readonly text: string
}

export function folder(children: Iterable<readonly [string, () => Node]>): Folder {
  // Sort by UTF-16 code unit, as Kafka's shell does: partition 10 comes before partition 2.
  const sorted = [...children].sort(([left], [right]) => (left < right ? -1 : left > right ? 1 : 0))
  return { kind: 'folder', children: new Map(sorted) }
}

export function leaf(text: string | number): Leaf {
  return { kind: 'file', text: String(text) }
}
