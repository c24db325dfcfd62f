export * from '@ottla/record-io/filter'
