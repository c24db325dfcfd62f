/** One field of a record. `src/generated/record-fields.ts` lists the fields in wire order. */
export interface RecordField {
  readonly name: string
  /** The first and last versions that have the field. */
  readonly from: number
  readonly to: number
  /** The nested fields, if this is a struct or an array of structs. */
  readonly fields?: StructFields
  /**
   * The default value of a tagged field. A tagged field is omitted when it has this value. `'empty'` means an empty
   * array or byte field, and `'defaults'` means a struct with only default values.
   */
  readonly unless?: string | number | boolean | null
}

export type StructFields = readonly RecordField[]
