import type { ErrorSchema } from '../schema/notation.ts'

const NOTE = '<!-- generated, do not edit: `pnpm --filter @ottla/protocol generate` writes it -->'

/** `docs/reference/errors.md`. */
export function errorsPage(errors: readonly ErrorSchema[]): string {
  const rows = errors.map(
    ({ code, name, retriable, text }) => `| ${code} | ${name} | ${retriable ? 'yes' : ''} | ${text} |`,
  )
  return [
    NOTE,
    '# Errors',
    '',
    'The codes that responses carry. A client may repeat a request that failed with a retriable one.',
    '',
    '| code | name | retriable | what happened |',
    '|---:|---|---|---|',
    ...rows,
    '',
  ].join('\n')
}
