export { type FormatContext, type FormatRequest, formatStorage } from './format.ts'
export { readDirectoryId, type StorageInfo, storageInfo } from './info.ts'
export { type ControllerEndpoint, type Machine, type StorageSettings, storageSettings } from './settings.ts'
export { StorageToolError } from './storage-tool-error.ts'
