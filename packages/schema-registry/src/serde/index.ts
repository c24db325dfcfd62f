export * from '@ottla/serdes'
