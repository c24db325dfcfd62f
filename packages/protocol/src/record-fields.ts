/** One field of a record. `src/generated/record-fields.ts` lists the fields in wire order. */
export interface RecordField {
  readonly name: string
  /** The first and last versions that have the field. */
  readonly from: number
  readonly to: number
  /** The nested fields, if this is a struct or an array of structs. */
  readonly fields?: StructFields
  /**
   * The default of a tagged field, at which it is omitted. `'empty'` means an empty array or byte field, and
   * `'defaults'` a struct with only default values.
   */
  readonly unless?: string | number | boolean | null
}

export type StructFields = readonly RecordField[]
