export * from '@ottla/serdes/formats'
