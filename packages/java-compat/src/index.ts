export {
  compileLinearRegex,
  InvalidRegexError,
  type LinearRegex,
  MAX_PATTERN_LENGTH,
  MAX_PROGRAM_SIZE,
  STEPS_PER_TURN,
} from './linear-regex.ts'
