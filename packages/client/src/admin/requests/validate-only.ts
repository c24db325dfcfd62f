import { ClientError } from '../../errors.ts'

const LOOKALIKE = /^(is)?[_-]?(dry[_-]?run|validate([_.-]?only)?)$/i

/**
 * Reads the `validateOnly` option and throws if it is misspelled, because the intended dry run would otherwise change
 * the cluster. Other unknown options are allowed, because callers may pass a larger object.
 */
export function readValidateOnly(options: { readonly validateOnly?: boolean }): boolean {
  if (options.validateOnly !== undefined) return options.validateOnly
  const [name] = Object.entries(options).find(([key, value]) => value && LOOKALIKE.test(key)) ?? []
  if (name === undefined) return false
  throw new ClientError(
    'invalid-argument',
    `${name} is not an option; use validateOnly to check without changing anything`,
  )
}
