export * from '@ottla/record-io'
