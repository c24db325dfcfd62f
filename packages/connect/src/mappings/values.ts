/** Connect's schemas and values, for packages that map their own types to registry schemas as the converters do. */
export { Decimal } from '../values/decimal.ts'
export { dateOf, millisecondsOf } from '../values/far-date.ts'
export { type ConnectSchema, type Field, logicalTypeOf, schemas, structOf } from '../values/schema.ts'
export { type ConnectValue, getOwn, setOwn } from '../values/value.ts'
