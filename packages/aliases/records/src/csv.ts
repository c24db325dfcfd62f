export * from '@ottla/record-io/csv'
