export type { RestorePoint } from './recovery/cluster-snapshot.ts'
export { parseStorageUrl } from './settings/storage-url.ts'
