// @shared HttpsTest.java
