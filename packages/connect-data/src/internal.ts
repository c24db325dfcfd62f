export { withDetails } from './values/details.ts'
