;; Decoders for blocks of lz4 and snappy. `lz4-block.ts` and `snappy-block.ts` in `src/compression` describe the formats.
;; Copies move 16 bytes at a time and may overshoot, so the caller leaves 128 bytes free after source and target.
(module
  (memory (export "memory") 129 129)

  ;; Reads an independent block from $from to $end and writes from $start to $limit at most. Returns where the content
  ;; ends, or -1 if the block is corrupt. That includes a last copy that starts in the last 12 bytes before $limit, or that
  ;; is followed by fewer than five literals.
  (func (export "lz4") (param $from i32) (param $end i32) (param $start i32) (param $limit i32) (result i32)
    (local $to i32) (local $token i32) (local $count i32) (local $byte i32) (local $offset i32) (local $stop i32)
    (local $lastCopy i32)
    (local.set $to (local.get $start))
    (block $corrupt
      (loop $sequence
        (br_if $corrupt (i32.ge_u (local.get $from) (local.get $end)))
        (local.set $token (i32.load8_u (local.get $from)))
        (local.set $from (i32.add (local.get $from) (i32.const 1)))

        ;; Literals. A block has 4 MB at most, so no count overflows.
        (local.set $count (i32.shr_u (local.get $token) (i32.const 4)))
        (if (i32.eq (local.get $count) (i32.const 15))
          (then
            (loop $more
              (br_if $corrupt (i32.ge_u (local.get $from) (local.get $end)))
              (local.set $byte (i32.load8_u (local.get $from)))
              (local.set $from (i32.add (local.get $from) (i32.const 1)))
              (local.set $count (i32.add (local.get $count) (local.get $byte)))
              (br_if $more (i32.eq (local.get $byte) (i32.const 255))))))
        (br_if $corrupt (i32.gt_u (i32.add (local.get $from) (local.get $count)) (local.get $end)))
        (br_if $corrupt (i32.gt_u (i32.add (local.get $to) (local.get $count)) (local.get $limit)))
        (v128.store (local.get $to) (v128.load (local.get $from)))
        (if (i32.gt_u (local.get $count) (i32.const 16))
          (then
            (v128.store offset=16 (local.get $to) (v128.load offset=16 (local.get $from)))
            (if (i32.gt_u (local.get $count) (i32.const 32))
              (then (memory.copy (local.get $to) (local.get $from) (local.get $count))))))
        (local.set $from (i32.add (local.get $from) (local.get $count)))
        (local.set $to (i32.add (local.get $to) (local.get $count)))
        (if (i32.eq (local.get $from) (local.get $end))
          (then
            (if (local.get $lastCopy)
              (then
                (br_if $corrupt (i32.lt_u (local.get $count) (i32.const 5)))
                (br_if $corrupt (i32.gt_u (i32.add (local.get $lastCopy) (i32.const 12)) (local.get $limit)))))
            (return (local.get $to))))
        (local.set $lastCopy (local.get $to))

        ;; The copy. An offset that is cut off is caught at the next token.
        (local.set $offset (i32.load16_u (local.get $from)))
        (local.set $from (i32.add (local.get $from) (i32.const 2)))
        ;; Unsigned, so that an offset of 0 is too large as well.
        (br_if $corrupt
          (i32.ge_u (i32.sub (local.get $offset) (i32.const 1)) (i32.sub (local.get $to) (local.get $start))))
        (local.set $count (i32.add (i32.and (local.get $token) (i32.const 15)) (i32.const 4)))
        (if (i32.eq (local.get $count) (i32.const 19))
          (then
            (loop $more
              (br_if $corrupt (i32.ge_u (local.get $from) (local.get $end)))
              (local.set $byte (i32.load8_u (local.get $from)))
              (local.set $from (i32.add (local.get $from) (i32.const 1)))
              (local.set $count (i32.add (local.get $count) (local.get $byte)))
              (br_if $more (i32.eq (local.get $byte) (i32.const 255))))))
        (local.set $stop (i32.add (local.get $to) (local.get $count)))
        (br_if $corrupt (i32.gt_u (local.get $stop) (local.get $limit)))
        (if (i32.ge_u (local.get $offset) (i32.const 16))
          (then
            (loop $stride
              (v128.store (local.get $to) (v128.load (i32.sub (local.get $to) (local.get $offset))))
              (local.set $to (i32.add (local.get $to) (i32.const 16)))
              (br_if $stride (i32.lt_u (local.get $to) (local.get $stop)))))
          (else
            ;; A short pattern repeats. Each stride gets $offset bytes right, which doubles the pattern.
            (loop $stride
              (v128.store (local.get $to) (v128.load (i32.sub (local.get $to) (local.get $offset))))
              (if (i32.lt_u (local.get $offset) (i32.const 16))
                (then
                  (local.set $to (i32.add (local.get $to) (local.get $offset)))
                  (local.set $offset (i32.shl (local.get $offset) (i32.const 1))))
                (else (local.set $to (i32.add (local.get $to) (i32.const 16)))))
              (br_if $stride (i32.lt_u (local.get $to) (local.get $stop))))))
        (local.set $to (local.get $stop))
        (br $sequence)))
    (i32.const -1))

  ;; Reads the elements of a block, which follow its length, from $from to $end. Returns $limit if they fill the target
  ;; from $start to $limit exactly, and -1 otherwise. An element that passes $end or $limit is detected after its copy.
  (func (export "snappy") (param $from i32) (param $end i32) (param $start i32) (param $limit i32) (result i32)
    (local $to i32) (local $tag i32) (local $kind i32) (local $count i32) (local $offset i32) (local $source i32)
    (local $stop i32)
    (local.set $to (local.get $start))
    (block $corrupt
      (loop $element
        (if (i32.ge_u (local.get $from) (local.get $end))
          (then
            (br_if $corrupt (i32.ne (local.get $from) (local.get $end)))
            (br_if $corrupt (i32.ne (local.get $to) (local.get $limit)))
            (return (local.get $to))))
        (br_if $corrupt (i32.ge_u (local.get $to) (local.get $limit)))
        (local.set $tag (i32.load8_u (local.get $from)))
        (local.set $kind (i32.and (local.get $tag) (i32.const 3)))
        (local.set $count
          (select
            (i32.add (i32.and (i32.shr_u (local.get $tag) (i32.const 2)) (i32.const 7)) (i32.const 4))
            (i32.add (i32.shr_u (local.get $tag) (i32.const 2)) (i32.const 1))
            (i32.eq (local.get $kind) (i32.const 1))))
        (local.set $offset
          (select
            (i32.or
              (i32.shl (i32.and (local.get $tag) (i32.const 0xe0)) (i32.const 3))
              (i32.load8_u offset=1 (local.get $from)))
            (i32.load16_u offset=1 (local.get $from))
            (i32.eq (local.get $kind) (i32.const 1))))

        ;; The usual element is up to 60 literals, or a copy of up to 60 bytes from 16 to 65,535 bytes back.
        ;; The processor cannot predict which of them comes next, so one path without such a branch handles both.
        (block $general
          (br_if $general (i32.gt_u (local.get $count) (i32.const 60)))
          (br_if $general (i32.eq (local.get $kind) (i32.const 3)))
          (br_if $general (i32.lt_u (select (local.get $offset) (i32.const 16) (local.get $kind)) (i32.const 16)))
          (br_if $general
            (i32.gt_u
              (select (local.get $offset) (i32.const 0) (local.get $kind))
              (i32.sub (local.get $to) (local.get $start))))
          (local.set $source
            (select
              (i32.sub (local.get $to) (local.get $offset))
              (i32.add (local.get $from) (i32.const 1))
              (local.get $kind)))
          (v128.store (local.get $to) (v128.load (local.get $source)))
          (v128.store offset=16 (local.get $to) (v128.load offset=16 (local.get $source)))
          (if (i32.gt_u (local.get $count) (i32.const 32))
            (then
              (v128.store offset=32 (local.get $to) (v128.load offset=32 (local.get $source)))
              (v128.store offset=48 (local.get $to) (v128.load offset=48 (local.get $source)))))
          (local.set $from
            (i32.add
              (i32.add (local.get $from) (i32.const 1))
              (select (local.get $kind) (i32.add (i32.shr_u (local.get $tag) (i32.const 2)) (i32.const 1)) (local.get $kind))))
          (local.set $to (i32.add (local.get $to) (local.get $count)))
          (br $element))

        (if (i32.eqz (local.get $kind))
          (then
            ;; The count of these literals, less one, is in the next one to four bytes.
            (local.set $source (i32.add (local.get $from) (i32.sub (local.get $count) (i32.const 59))))
            (local.set $count
              (i32.and
                (i32.load offset=1 (local.get $from))
                (i32.shr_u (i32.const -1) (i32.shl (i32.sub (i32.const 64) (local.get $count)) (i32.const 3)))))
            (br_if $corrupt (i32.ge_u (local.get $count) (i32.sub (local.get $limit) (local.get $to))))
            (local.set $count (i32.add (local.get $count) (i32.const 1)))
            (local.set $from (i32.add (local.get $source) (local.get $count)))
            (br_if $corrupt (i32.gt_u (local.get $from) (local.get $end)))
            (memory.copy (local.get $to) (local.get $source) (local.get $count))
            (local.set $to (i32.add (local.get $to) (local.get $count)))
            (br $element)))

        (if (i32.eq (local.get $kind) (i32.const 3))
          (then
            (local.set $offset (i32.load offset=1 (local.get $from)))
            (local.set $from (i32.add (local.get $from) (i32.const 1)))))
        (local.set $from (i32.add (local.get $from) (i32.add (local.get $kind) (i32.const 1))))
        ;; The comparison is unsigned, so that an offset of 0 is too large as well.
        (br_if $corrupt
          (i32.ge_u (i32.sub (local.get $offset) (i32.const 1)) (i32.sub (local.get $to) (local.get $start))))
        (local.set $stop (i32.add (local.get $to) (local.get $count)))
        ;; With an offset below 16, each stride gets only $offset bytes right, which doubles the repeated pattern.
        (loop $stride
          (v128.store (local.get $to) (v128.load (i32.sub (local.get $to) (local.get $offset))))
          (if (i32.lt_u (local.get $offset) (i32.const 16))
            (then
              (local.set $to (i32.add (local.get $to) (local.get $offset)))
              (local.set $offset (i32.shl (local.get $offset) (i32.const 1))))
            (else (local.set $to (i32.add (local.get $to) (i32.const 16)))))
          (br_if $stride (i32.lt_u (local.get $to) (local.get $stop))))
        (local.set $to (local.get $stop))
        (br $element)))
    (i32.const -1)))
