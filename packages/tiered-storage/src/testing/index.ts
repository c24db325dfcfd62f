export { hasMinio, type Minio, startMinio } from './minio.ts'
