/** The main entry predates the entries per format. New code imports `@ottla/java-compat/linear-regex`. */
export * from './regex/linear-regex.ts'
