export { RemoteStorageError } from '@ottla/tiered-storage'
export { type Progress, readProgress } from '../format/progress.ts'
export {
  type Interceptor,
  MemoryWarehouse,
  simulatedSinkSettings,
  type WarehouseStep,
  warehouseSteps,
} from './memory-warehouse.ts'
export { rewriteAsOtherWriter } from './other-writer.ts'
export { readRows } from './read-rows.ts'
