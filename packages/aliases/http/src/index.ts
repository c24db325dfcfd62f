export * from '@ottla/rest-proxy'
