// @shared Services.java
