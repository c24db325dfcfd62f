/** SQL for the key of an index or a table. `indkey` also lists the columns of INCLUDE, which are not part of a key. */

/** An array with the numbers of the key columns of this row of `pg_index`, in the key's order. */
export const keyNumbersOf = (index: string) =>
  `(string_to_array(${index}.indkey::text, ' ')::int2[])[1:${index}.indnkeyatts]`

/** A subquery with the `numbers` of a table's primary key, or else of its replica identity index. */
export const tableKeyOf = (oid: string) => `(SELECT ${keyNumbersOf('i')} AS numbers, i.indisreplident, i.indexrelid
  FROM pg_index i WHERE i.indrelid = ${oid} AND (i.indisprimary OR i.indisreplident) ORDER BY i.indisprimary DESC LIMIT 1)`
