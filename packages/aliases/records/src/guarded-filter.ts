export * from '@ottla/record-io/guarded-filter'
