/** What a path leads to. */
export type Node = Folder | Leaf

export interface Folder {
  readonly kind: 'folder'
  /** By name, in order. What is in a folder is made when someone looks. */
  readonly children: ReadonlyMap<string, () => Node>
}

export interface Leaf {
  readonly kind: 'file'
  readonly text: string
}

export function folder(children: Iterable<readonly [string, () => Node]>): Folder {
  // By code units, as Kafka's shell has them: partition 10 stands before partition 2.
  const sorted = [...children].sort(([left], [right]) => (left < right ? -1 : left > right ? 1 : 0))
  return { kind: 'folder', children: new Map(sorted) }
}

export function leaf(text: string | number): Leaf {
  return { kind: 'file', text: String(text) }
}
