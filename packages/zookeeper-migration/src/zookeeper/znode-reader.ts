export interface Znode {
  /** The data as UTF-8. A znode without data has an empty string. */
  readonly text: string
  /** The number of changes to the data. */
  readonly version: number
}

/** Read access to the znodes of one Kafka cluster. Paths are relative to its chroot. */
export interface ZnodeReader {
  /** Returns `undefined` if the znode does not exist. */
  read(path: string): Promise<Znode | undefined>
  /** Returns the sorted names of a znode's children, or an empty list if the znode does not exist. */
  list(path: string): Promise<string[]>
}
