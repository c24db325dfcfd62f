import { print, printLines } from '../../output/print-text.ts'
import { failureText } from '../runner/flag-tool.ts'

/**
 * Prints the result of `--delete` like Kafka's group tools. `kind` is the group type in the message, such as
 * `consumer`.
 */
export function printDeletions(
  kind: string,
  outcomes: readonly { readonly groupId: string; readonly error: Error | undefined }[],
): void {
  const deleted = outcomes.flatMap(({ groupId, error }) => (error === undefined ? [`'${groupId}'`] : [])).join(', ')
  const failures = outcomes.flatMap(({ groupId, error }) =>
    error === undefined ? [] : [`* Group '${groupId}' could not be deleted due to: ${failureText(error)}`],
  )
  if (failures.length === 0) {
    print(`Deletion of requested ${kind} groups (${deleted}) was successful.`)
    return
  }
  printLines([`\nError: Deletion of some ${kind} groups failed:`, ...failures])
  if (deleted !== '') print(`\nThese ${kind} groups were deleted successfully: ${deleted}`)
}
