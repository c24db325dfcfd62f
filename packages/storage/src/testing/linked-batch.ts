/**
 * A batch of three records, `key 0` to `key 2`, in an lz4 frame with linked blocks. The Java client cannot read it and
 * brokers reject it, but older logs may contain such batches.
 */
export function linkedBatch(): Uint8Array {
  return Uint8Array.from(HEX.match(/../g)!, (byte) => Number.parseInt(byte, 16))
}

const HEX =
  '000000000000000000000087ffffffff02e36bd33b0003000000020000018bcfe568000000018bcfe56802ffffffffffffffffffffffff' +
  'ffff0000000304224d184040c047000000fc05480000000a6b657920303276616c756520302c2009005100480002022500133125001431' +
  '250006090051004800040425001332250014322500b0322c2076616c756520320000000000'
