/** Connect's schemas and values, for packages that map their own types to registry schemas as the converters do. */
export {
  type ConnectSchema,
  type ConnectValue,
  Decimal,
  dateOf,
  type Field,
  getOwn,
  logicalTypeOf,
  millisecondsOf,
  schemas,
  setOwn,
  structOf,
} from '@ottla/connect-data'
