export { decodeInternalRecord } from './decode.ts'
export { type CoordinatorRecord, offsetsRecords, shareStateRecords, transactionRecords } from './record-types.ts'
export { isUndecodable } from './undecodable.ts'
