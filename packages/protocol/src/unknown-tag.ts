/** A tagged field that the schema does not know. It is preserved and written back unchanged. */
export interface UnknownTag {
  tag: number
  bytes: Uint8Array
}
