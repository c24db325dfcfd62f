/**
 * The package's main entry point exports only the linear-time regular expressions. New code should import
 * `@ottla/java-compat/linear-regex` instead.
 */
export * from './regex/linear-regex.ts'
