/**
 * Why stored metadata cannot be used. Each of these prevents the node from starting.
 *  - `unknown`       a record version that a newer release wrote
 *  - `unsupported`   a feature level that this release does not support
 *  - `damaged`       corrupt bytes, such as a checksum mismatch or a truncated file
 *  - `inconsistent`  contradictory records, such as a change to a topic that does not exist
 */
export type MetadataErrorKind = 'unknown' | 'unsupported' | 'damaged' | 'inconsistent'

export const LATER_RELEASE_REMEDY = 'Upgrade Ottla, or run this node with the release that wrote the metadata'

export class MetadataError extends Error {
  readonly kind: MetadataErrorKind
  /** The message without its `metadata: ` prefix. */
  readonly detail: string

  constructor(kind: MetadataErrorKind, detail: string, options?: { cause?: unknown }) {
    super(`metadata: ${detail}`, options)
    this.name = 'MetadataError'
    this.kind = kind
    this.detail = detail
  }
}
