package dev.corrosion.dns.message;

/** Numbers of the record types and classes that are used. */
public final class RecordType {

    public static final int A = 1;
    public static final int NS = 2;
    public static final int CNAME = 5;
    public static final int SOA = 6;
    public static final int PTR = 12;
    public static final int TXT = 16;
    public static final int AAAA = 28;
    public static final int SRV = 33;
    public static final int OPT = 41;

    /** Types from here to {@link #ANY} are not types of records, but ask for transfers and the like. */
    public static final int FIRST_META = 249;

    public static final int ANY = 255;

    /** The class of all records. */
    public static final int INTERNET = 1;

    private RecordType() {}
}
