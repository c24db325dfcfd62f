export { InputError, UsageError } from '@ottla/record-io'
