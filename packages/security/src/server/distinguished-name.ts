/**
 * Returns a certificate's subject as Java prints it (RFC 2253): components in reverse order, with no spaces between
 * them. ACLs contain this exact string. Node's own format cannot be used: it has different keywords and escapes, and
 * omits the encoded values that Java shows for attributes without a keyword. `certificate` must be DER that OpenSSL has
 * verified.
 */
export function subjectOf(certificate: Uint8Array): string {
  const [whole] = elementsIn(Buffer.from(certificate))
  const [signed] = elementsIn(whole!.content)
  const fields = elementsIn(signed!.content).filter(({ tag }) => tag !== VERSION_TAG)
  return elementsIn(fields[SUBJECT_INDEX]!.content)
    .map((part) => elementsIn(part.content).map(attributeText).join('+'))
    .reverse()
    .join(',')
}

const VERSION_TAG = 0xa0
/** The index of the subject in a certificate: after the serial number, algorithm, issuer and validity. */
const SUBJECT_INDEX = 4

const keywords: ReadonlyMap<string, string> = new Map([
  ['2.5.4.3', 'CN'],
  ['2.5.4.6', 'C'],
  ['2.5.4.7', 'L'],
  ['2.5.4.8', 'ST'],
  ['2.5.4.9', 'STREET'],
  ['2.5.4.10', 'O'],
  ['2.5.4.11', 'OU'],
  ['0.9.2342.19200300.100.1.1', 'UID'],
  ['0.9.2342.19200300.100.1.25', 'DC'],
])

/**
 * The text encodings for the DER tags of UTF8String, PrintableString, T61String, IA5String, GeneralString and
 * BMPString.
 */
const encodings: ReadonlyMap<number, BufferEncoding> = new Map([
  [0x0c, 'utf8'],
  [0x13, 'latin1'],
  [0x14, 'latin1'],
  [0x16, 'latin1'],
  [0x1b, 'latin1'],
  [0x1e, 'utf16le'],
])

function attributeText(attribute: Element): string {
  const [type, value] = elementsIn(attribute.content) as [Element, Element]
  const id = objectIdOf(type.content)
  const keyword = keywords.get(id)
  const encoding = encodings.get(value.tag)
  if (keyword === undefined || encoding === undefined) return `${keyword ?? id}=#${value.encoded.toString('hex')}`
  const bytes = encoding === 'utf16le' ? Buffer.from(value.content).swap16() : value.content
  return `${keyword}=${escaped(bytes.toString(encoding))}`
}

function escaped(text: string): string {
  return text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^[ \r]+|(?<![ \r])[ \r]+$/g, (spaces) => spaces.replace(/./gs, '\\$&'))
}

function objectIdOf(bytes: Buffer): string {
  const arcs: bigint[] = []
  let arc = 0n
  for (const byte of bytes) {
    arc = (arc << 7n) | BigInt(byte & 0x7f)
    if (byte >= 0x80) continue
    arcs.push(arc)
    arc = 0n
  }
  // In DER, the first encoded number of an object identifier (OID) combines the OID's first two components.
  const [both = 0n, ...rest] = arcs
  const first = both < 80n ? both / 40n : 2n
  return [first, both - first * 40n, ...rest].join('.')
}

interface Element {
  readonly tag: number
  readonly content: Buffer
  /** The complete element, including its tag and length. */
  readonly encoded: Buffer
}

function elementsIn(bytes: Buffer): Element[] {
  const elements: Element[] = []
  for (let start = 0; start < bytes.length;) {
    const lengthByte = bytes.readUInt8(start + 1)
    const isShort = lengthByte < 0x80
    const extraBytes = isShort ? 0 : lengthByte - 0x80
    const contentStart = start + 2 + extraBytes
    const end = contentStart + (isShort ? lengthByte : bytes.readUIntBE(start + 2, extraBytes))
    elements.push({
      tag: bytes[start]!,
      content: bytes.subarray(contentStart, end),
      encoded: bytes.subarray(start, end),
    })
    start = end
  }
  return elements
}
