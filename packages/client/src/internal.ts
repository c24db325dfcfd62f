export { withValidator } from './serde/validation/validated-serde.ts'
