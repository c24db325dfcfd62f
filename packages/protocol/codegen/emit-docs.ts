import type { ErrorSchema } from '../schema/notation.ts'

const NOTE = '<!-- generated, do not edit: `pnpm --filter @ottla/protocol generate` writes it -->'

/** Renders `docs/reference/errors.md`. */
export function errorsPage(errors: readonly ErrorSchema[]): string {
  const rows = errors.map(
    ({ code, name, retriable, text }) => `| ${code} | ${name} | ${retriable ? 'yes' : ''} | ${text} |`,
  )
  return [
    NOTE,
    '# Errors',
    '',
    'The error codes in Kafka responses. A client may retry a request that failed with a retriable error.',
    '',
    '| code | name | retriable | what happened |',
    '|---:|---|---|---|',
    ...rows,
    '',
  ].join('\n')
}
