export { JavaFormatError } from '../format-error.ts'
export { JavaPattern, type JavaPatternOptions, type ReplaceOptions } from './java-pattern.ts'
export { isEcmaPattern, type PatternDialect, type Translation, translatePattern } from './pattern-syntax.ts'
