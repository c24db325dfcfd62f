import type { ObjectStore } from '@ottla/tiered-storage'

/** The files of tables: an object store whose keys are whole URIs. */
export type TableFiles = Pick<ObjectStore, 'put' | 'get' | 'delete' | 'list'>
