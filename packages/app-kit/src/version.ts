declare const OTTLA_VERSION: string | undefined

/** The version that the bundler sets, or `unbuilt` when running from source. */
export const version: string = typeof OTTLA_VERSION === 'string' ? OTTLA_VERSION : 'unbuilt'
