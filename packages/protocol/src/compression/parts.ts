/** The approximate size of each part when large content is decompressed in parts. */
export const PART_BYTES = 1024 * 1024
