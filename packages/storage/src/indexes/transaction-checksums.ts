/**
 * Kafka's `.txnindex` has no checksum, and a flipped bit in it can expose aborted records. The checksums are therefore
 * in a file of their own (docs/formats/transaction-index.md).
 */
export const TRANSACTION_CHECKSUMS = 'transaction-index-checksums'

export interface ChecksummedSegment {
  readonly baseOffset: number
  readonly sizeBytes: number
  readonly transactionsChecksum?: number | undefined
}

export function formatTransactionChecksums(segments: Iterable<ChecksummedSegment>): string {
  let text = ''
  for (const { baseOffset, sizeBytes, transactionsChecksum } of segments) {
    if (transactionsChecksum !== undefined) text += `${baseOffset} ${sizeBytes} ${transactionsChecksum}\n`
  }
  return text
}

/** Returns a lookup. It includes the segment's size, because Kafka and earlier releases do not update the file. */
export function parseTransactionChecksums(text = ''): (baseOffset: number, sizeBytes: number) => number | undefined {
  const checksums = new Map(Array.from(text.matchAll(/^(\d+ \d+) (\d+)\n/gm), ([, key, sum]) => [key, Number(sum)]))
  return (baseOffset, sizeBytes) => checksums.get(`${baseOffset} ${sizeBytes}`)
}
