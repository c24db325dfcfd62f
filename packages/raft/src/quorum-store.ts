/** The storage interface for the `quorum-state` file in the metadata log's directory. */
export interface QuorumStore {
  /** Returns the file's content, or undefined if it does not exist. */
  load(): Promise<string | undefined>
  /** Replaces the file's content. The content is durable when the promise resolves. */
  save(text: string): Promise<void>
}
